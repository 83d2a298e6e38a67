"""mesos-library.py <requirement> <sha256> <folder> [<index>]: downloads the egg and extracts libmesos.so."""
import hashlib
import sys
import zipfile

from pkg_resources import Requirement
from setuptools.package_index import PackageIndex

requirement, sha256, folder, *index = sys.argv[1:]
# The Python version and platform are the egg's, not the host's. Python never runs its contents.
egg = PackageIndex(*index, python=None, platform=None).fetch_distribution(Requirement.parse(requirement), folder)
if egg is None:
    sys.exit(f"the index does not have {requirement}")
with open(egg.location, "rb") as file:
    if hashlib.sha256(file.read()).hexdigest() != sha256:
        sys.exit(f"{egg.location} is not the published file: its SHA-256 is not {sha256}")
with open(f"{folder}/libmesos.so", "wb") as library:
    library.write(zipfile.ZipFile(egg.location).read("mesos/scheduler/_scheduler.so"))
