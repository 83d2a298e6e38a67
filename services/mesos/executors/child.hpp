// Child processes.
#pragma once
#include <sys/types.h>

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "socket.hpp"

using Strings = std::vector<std::string>;
using Variables = std::map<std::string, std::string>;

struct Mount {
  std::string source, target;
  bool readOnly;
};

struct Child {
  Strings args;  // the first is the program, which is looked up in PATH
  Variables environment;
  std::string directory = {};  // empty: the executor's
  std::string user = {};       // empty: the executor's
  int input = -1;              // -1: /dev/null; the caller keeps ownership of these three descriptors
  int output = -1;
  int errors = -1;
  pid_t networkOf = 0;             // the process whose network namespace the child joins
  std::vector<Mount> mounts = {};  // bind mounts; they require root
  Strings cgroups = {};            // the `cgroup.procs` or `tasks` files of the cgroups to join
  int oomScoreAdjustment = 0;      // 0: the executor's
  bool ownSession = true;          // lets the child and its descendants be signalled together
};

/** The executor's own environment. */
Variables ownEnvironment();

/** @throws std::runtime_error when the user does not exist */
uid_t userId(const std::string& name);

/**
 * Starts a program.
 * @throws std::runtime_error when it cannot be executed
 */
pid_t startChild(const Child& child);

/** Waits for a child to exit, and kills its process group at the deadline. @returns the waitpid(2) status */
int awaitChild(pid_t pid, Clock::time_point deadline = NEVER);

/** Whether a waitpid(2) status is a normal exit with code 0. */
bool succeeded(int status);

struct ChildResult {
  int status;  // of waitpid(2)
  std::string output, errors;
};

/** Runs a program and captures its output. @param onStart receives the pid, so that another thread can kill it */
ChildResult runChild(Child child, const std::function<void(pid_t)>& onStart = {});
