// An executor's event loop.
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
 * Runs actions in sequence on the thread that calls `run`. All task state changes there, so it needs no locks.
 * Blocking work (Docker calls, health checks, waiting for a process) runs on background threads and posts its result.
 */
class Loop {
 public:
  using Action = std::function<void()>;

  void post(Action action) { after(Nanoseconds(0), std::move(action)); }

  /** Actions that are due at the same time run in insertion order. */
  void after(Nanoseconds delay, Action action);

  /** Runs `work` on a new thread, then calls `then` with its result on the loop's thread. */
  template <typename Work, typename Then>
  void background(Work work, Then then) {
    std::thread([this, work = std::move(work), then = std::move(then)]() mutable {
      auto result = work();
      post([then = std::move(then), result = std::move(result)]() mutable { then(std::move(result)); });
    }).detach();
  }

  /** Never returns: an executor calls _exit once the agent has acknowledged its last update. */
  [[noreturn]] void run();

 private:
  std::mutex mutex;
  std::condition_variable changed;
  std::multimap<Clock::time_point, Action> actions;
};

/** Runs work on a new thread. Unlike with std::async, the future's destructor does not block. */
inline std::future<void> inBackground(std::function<void()> work) {
  std::packaged_task<void()> task(std::move(work));
  auto done = task.get_future();
  std::thread(std::move(task)).detach();
  return done;
}
