"""Load balancers that carry no traffic. The port that Octavia's API creates for each is real, and must be deleted."""
from octavia.network.drivers.neutron import allowed_address_pairs
from octavia.network.drivers.noop_driver import driver


class Driver(driver.NoopNetworkDriver):
    def deallocate_vip(self, vip):
        allowed_address_pairs.AllowedAddressPairsDriver().deallocate_vip(vip)
