"""Creates what an operator would provide. Accounts come first, because the services need them to start."""
import json
import sys
import time

import openstack

step, address, content = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])
zones = content['zones']
cloud = openstack.connect(
    auth_url=f'http://{address}:5000/v3', username='admin', password='admin', project_name='admin',
    user_domain_name='Default', project_domain_name='Default', region_name='RegionOne')


def accounts():
    identity = cloud.identity
    for kind, place in content['catalog'].items():
        service = identity.create_service(name=kind, type=kind)
        for interface, host in (('public', content['publicAddress']), ('internal', address)):
            identity.create_endpoint(
                service_id=service.id, interface=interface, url=f'http://{host}:{place}', region_id='RegionOne')
    for name in ('load-balancer_member', 'service'):
        identity.find_role(name) or identity.create_role(name=name)
    for project_name, user_name, roles in (
        ('service', 'service', ('admin', 'service')),
        ('drover', 'me', ('member',)),
        ('life', 'life', ('member', 'load-balancer_member')),
    ):
        project = identity.create_project(name=project_name, domain_id='default')
        user = identity.create_user(
            name=user_name, password='secret', domain_id='default', default_project_id=project.id)
        for role in roles:
            identity.assign_project_role_to_user(project, user, identity.find_role(role))


def offers():
    compute = cloud.compute
    hosts = []
    while len(hosts) < len(zones):
        time.sleep(1)
        hosts = sorted(service.host for service in compute.services(binary='nova-compute'))
    for host, zone in zip(hosts, zones):
        compute.add_host_to_aggregate(compute.create_aggregate(name=zone, availability_zone=zone), host)
    for name, cores, memory in (
        ('m1.tiny', 1, 512), ('m1.small', 1, 4096), ('m1.medium', 2, 4096),
        ('m1.large', 4, 8192), ('m1.xlarge', 8, 16384),
    ):
        compute.create_flavor(name=name, vcpus=cores, ram=memory, disk=20)
    cloud.set_compute_quotas('life', cores=-1, ram=-1)
    cloud.set_volume_quotas('life', volumes=-1)
    cloud.create_image(
        'debian-13-genericcloud-amd64', filename='/tmp/image', disk_format='qcow2', container_format='bare', wait=True,
        visibility='public')
    outside = cloud.network.create_network(
        name='public', is_router_external=True, provider_network_type='flat', provider_physical_network='outside')
    cloud.network.create_subnet(network_id=outside.id, ip_version=4, enable_dhcp=False, **content['externalSubnet'])
    luks = cloud.block_storage.create_type(name='LUKS')
    cloud.block_storage.create_type_encryption(
        luks, provider='luks', cipher='aes-xts-plain64', key_size=256, control_location='front-end')


{'accounts': accounts, 'offers': offers}[step]()
