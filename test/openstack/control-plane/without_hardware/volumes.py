"""Volumes that exist only in Cinder's database."""
from cinder import interface
from cinder.volume import driver


def _nothing(*_args, **_kwargs):
    return None


@interface.volumedriver
class Driver(driver.VolumeDriver):
    VERSION = '1.0'

    do_setup = check_for_setup_error = _nothing
    create_volume = delete_volume = extend_volume = _nothing
    create_snapshot = delete_snapshot = create_volume_from_snapshot = create_cloned_volume = _nothing
    copy_image_to_encrypted_volume = _nothing
    ensure_export = create_export = remove_export = terminate_connection = _nothing

    def clone_image(self, *_args, **_kwargs):
        return None, True

    def initialize_connection(self, volume, _connector, **_kwargs):
        return {'driver_volume_type': 'fake', 'data': {'volume_id': volume.id}}

    def get_volume_stats(self, refresh=False):
        return {
            'volume_backend_name': self.configuration.safe_get('volume_backend_name'),
            'vendor_name': 'none', 'driver_version': self.VERSION, 'storage_protocol': 'fake',
            'total_capacity_gb': 100000, 'free_capacity_gb': 100000, 'reserved_percentage': 0,
            'multiattach': False, 'online_extend_support': True,
        }
