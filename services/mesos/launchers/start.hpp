#pragma once
#include "../library/common.hpp"
#include "settings.hpp"

/**
 * Starts logging and libprocess as the flags say, and has the rules on who may do what hold.
 * @param process the name of the master's or agent's own libprocess process: requests without a name go to it
 * @param program "mesos-master" or "mesos-agent", which the realms of HTTP authentication begin with
 * @returns the authorizer when there are ACLs
 */
Option<mesos::Authorizer*> start(const Settings&, int argc, char** argv, const std::string& process,
                                 const std::string& program);
