"""mesos-library.py <requirement> <sha256> <folder> <egg> [<index>]: extracts libmesos.so from the egg.

A missing egg is downloaded first.
"""
import hashlib
import os
import sys
import zipfile

requirement, sha256, folder, egg, *index = sys.argv[1:]


def download():
    from pkg_resources import Requirement
    from setuptools.package_index import PackageIndex

    # The Python version and platform are the egg's, not the host's. Python never runs its contents.
    found = PackageIndex(*index, python=None, platform=None).fetch_distribution(Requirement.parse(requirement), folder)
    if found is None:
        sys.exit(f"the index does not have {requirement}")
    return found.location


source = egg if os.path.exists(egg) else download()
with open(source, "rb") as file:
    if hashlib.sha256(file.read()).hexdigest() != sha256:
        sys.exit(f"{source} is not the published file: its SHA-256 is not {sha256}")
if source != egg:
    os.replace(source, egg)
with open(f"{folder}/libmesos.so", "wb") as library:
    library.write(zipfile.ZipFile(egg).read("mesos/scheduler/_scheduler.so"))
