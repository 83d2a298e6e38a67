// Starts other programs.
#pragma once
#include <sys/types.h>

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "socket.hpp"

using Words = std::vector<std::string>;
using Variables = std::map<std::string, std::string>;

struct Mount {
  std::string source, target;
  bool readOnly;
};

struct Child {
  Words words;  // the program is looked for in PATH
  Variables environment;
  std::string directory = {};  // empty: the executor's
  std::string user = {};       // empty: the executor's
  int input = -1;              // -1: /dev/null; these three are taken as they are, not closed
  int output = -1;
  int errors = -1;
  pid_t networkOf = 0;             // joins the network of this process
  std::vector<Mount> mounts = {};  // folders that it sees elsewhere too; needs root
  Words groups = {};               // `cgroup.procs` files of the control groups that it enters
  bool ownSession = true;          // so that all it starts can be signalled together
};

/** The executor's own environment. */
Variables ownEnvironment();

/**
 * Starts a program.
 * @throws std::runtime_error when it cannot be executed
 */
pid_t startChild(const Child& child);

/** Waits for its end, and kills it with all that it has started at the deadline. @returns what waitpid(2) tells */
int awaitChild(pid_t pid, Clock::time_point deadline = NEVER);

/** True when it ended by itself with status 0. */
bool succeeded(int status);

struct Outcome {
  int status;  // of waitpid(2)
  std::string output, errors;
};

/** Runs a program to its end and keeps what it prints. @param onStart is told its process, so that others may end it */
Outcome runChild(Child child, const std::function<void(pid_t)>& onStart = {});
