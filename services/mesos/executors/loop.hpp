// The one thread on which an executor decides.
#pragma once
#include <chrono>
#include <condition_variable>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <thread>

using Clock = std::chrono::steady_clock;
using Nanoseconds = std::chrono::nanoseconds;

/**
 * Runs actions one after the other on the thread that calls `run`. All that changes a task's state happens there, so
 * nothing else needs a lock; what has to wait (Docker, a health check, the end of a process) does so on a thread of its
 * own and hands over its result.
 */
class Loop {
 public:
  using Action = std::function<void()>;

  void post(Action action) { after(Nanoseconds(0), std::move(action)); }

  /** Actions with the same time run in the order in which they came. */
  void after(Nanoseconds delay, Action action);

  /** Runs `work` on a thread of its own, then `then` with its result here. */
  template <typename Work, typename Then>
  void background(Work work, Then then) {
    std::thread([this, work = std::move(work), then = std::move(then)]() mutable {
      auto result = work();
      post([then = std::move(then), result = std::move(result)]() mutable { then(std::move(result)); });
    }).detach();
  }

  /** Never returns: an executor ends by _exit, when the agent has been told all. */
  [[noreturn]] void run();

 private:
  std::mutex mutex;
  std::condition_variable changed;
  std::multimap<Clock::time_point, Action> actions;
};

/** Runs work on a thread of its own. Unlike with std::async, nobody has to wait for its end. */
inline std::future<void> inBackground(std::function<void()> work) {
  std::packaged_task<void()> task(std::move(work));
  auto done = task.get_future();
  std::thread(std::move(task)).detach();
  return done;
}
