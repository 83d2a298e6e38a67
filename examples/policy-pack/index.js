const { machines, policyPack } = require("drover/policy");

policyPack("shop", [
  {
    name: "spare-slave",
    description: "A cluster can lose one slave and still run its apps.",
    level: "mandatory",
    stack(resources, { environment }) {
      const slaves = machines(resources, environment).filter(({ role }) => role === "slave");
      const count = slaves.reduce((sum, machine) => sum + machine.count, 0);
      return count >= 2 ? [] : [{ urn: "", message: `${environment.name} needs at least 2 slaves, and has ${count}` }];
    },
  },
]);
