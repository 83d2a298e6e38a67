#pragma once
#include "../library/common.hpp"
#include "settings.hpp"

/**
 * Initializes logging, libprocess, firewall rules and authorization from the flags.
 * @param process the id of the master's or agent's libprocess process, which receives requests that name no process
 * @param program "mesos-master" or "mesos-agent": the prefix of the HTTP authentication realms
 * @returns the authorizer when there are ACLs
 */
Option<mesos::Authorizer*> start(const Settings&, int argc, char** argv, const std::string& process,
                                 const std::string& program);
