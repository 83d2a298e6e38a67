"""Volumes and snapshots that are sparse files. Nova attaches them as it does the files of an NFS export.

Cinder's LVM driver would need device-mapper and iSCSI in the host's kernel.
"""
import pathlib
import subprocess

from without_hardware import volumes

folder = pathlib.Path('/var/lib/openstack/volumes')


def _copy(source, target):
    subprocess.check_call(['cp', '--sparse=always', folder / source, folder / target])


class Driver(volumes.Driver):
    def create_volume(self, volume):
        self.extend_volume(volume, volume.size)

    def extend_volume(self, volume, size):
        with open(folder / volume.id, 'ab') as file:
            file.truncate(size << 30)

    def create_snapshot(self, snapshot):
        _copy(snapshot.volume_id, snapshot.id)

    def create_volume_from_snapshot(self, volume, snapshot):
        _copy(snapshot.id, volume.id)
        self.extend_volume(volume, volume.size)

    def delete_volume(self, volume):
        (folder / volume.id).unlink(missing_ok=True)

    delete_snapshot = delete_volume

    def initialize_connection(self, volume, _connector, **_kwargs):
        return {'driver_volume_type': 'nfs', 'data': {'export': f'localhost:{folder}', 'name': volume.id}}
