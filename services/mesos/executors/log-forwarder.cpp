#include "log-forwarder.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

using namespace std::chrono_literals;

/** templates/housekeeping/log-forwarding.ts listens here. */
static constexpr sockaddr_un SHIPPER = {AF_UNIX, "/run/drover-logs/tasks.sock"};

/** Longer lines are split, so that a message fits the 8 KB that most receivers accept. */
static constexpr size_t MAX_LINE_BYTES = 7000;

/** A hung or slow shipper delays the task's output by at most MAX_WAIT plus one SEND_TIMEOUT in each PERIOD. */
static constexpr timeval SEND_TIMEOUT = {1, 0};
static constexpr auto MAX_WAIT = 3s;
static constexpr auto PERIOD = 30s;
static constexpr auto ABSENT_PAUSE = 1s;

/** Escapes a structured-data value. */
static std::string quotedParameter(const std::string& value) {
  std::string text = "\"";
  for (unsigned char letter : value.substr(0, 255)) {
    if (letter == '"' || letter == '\\' || letter == ']') text += '\\';
    text += letter < ' ' ? '_' : char(letter);
  }
  return text + "\"";
}

/** APP-NAME allows 48 printable ASCII characters, and receivers use it in file names. `/shop/web` becomes `shop_web`. */
static std::string appName(const std::string& id) {
  std::string name = id.substr(id[0] == '/' ? 1 : 0, 48);
  std::replace_if(name.begin(), name.end(), [](unsigned char c) { return c <= ' ' || c > '~' || c == '/'; }, '_');
  return name.empty() ? "task" : name;
}

/** The shipper adds the time and the machine. 32473 is the enterprise number that is reserved for examples. */
static std::string headerOf(const Variables& environment, const std::string& taskId, const std::string& stream) {
  auto job = environment.find("CHRONOS_JOB_NAME"), app = environment.find("MARATHON_APP_ID");
  const bool isJob = job != environment.end();
  const std::string owner = isJob ? job->second : app != environment.end() ? app->second : "";
  const std::string ownerParameter = owner.empty() ? "" : (isJob ? " job=" : " app=") + quotedParameter(owner);
  // Facility user, with the severities of Docker's syslog driver: err and info.
  return (stream == "stderr" ? "<11>1 - - " : "<14>1 - - ") + appName(owner) + " - " + stream + " [drover@32473" +
         ownerParameter + " task=" + quotedParameter(taskId) + "] ";
}

LogForwarder::LogForwarder(const Variables& environment, const std::string& taskId, const std::string& stream)
    : header(headerOf(environment, taskId, stream)) {}

LogForwarder::~LogForwarder() {
  if (socket >= 0) close(socket);
}

void LogForwarder::write(std::string_view text) {
  while (!text.empty() && std::chrono::steady_clock::now() >= pausedUntil) {
    const size_t room = MAX_LINE_BYTES - line.size();
    const size_t end = std::min(text.substr(0, room).find('\n'), std::min(room, text.size()));
    const bool isComplete = end < text.size() && text[end] == '\n';
    line += text.substr(0, end);
    text.remove_prefix(end + (isComplete ? 1 : 0));
    if (isComplete || line.size() == MAX_LINE_BYTES) flush();
  }
}

void LogForwarder::flush() {
  if (!line.empty() && line.back() == '\r') line.pop_back();
  if (line.empty()) return;
  if (socket < 0) {
    socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &SEND_TIMEOUT, sizeof SEND_TIMEOUT);
  }
  const std::string message = header + line;
  line.clear();
  auto address = reinterpret_cast<const sockaddr*>(&SHIPPER);
  const auto start = std::chrono::steady_clock::now();
  if (start >= periodEnd) periodEnd = start + PERIOD, waited = {};
  while (sendto(socket, message.data(), message.size(), MSG_NOSIGNAL, address, sizeof SHIPPER) < 0) {
    if (errno == EINTR) continue;
    const auto pause = errno == EAGAIN ? PERIOD : ABSENT_PAUSE;
    pausedUntil = std::chrono::steady_clock::now() + pause;
    return;
  }
  waited += std::chrono::steady_clock::now() - start;
  if (waited >= MAX_WAIT) pausedUntil = periodEnd;
}
