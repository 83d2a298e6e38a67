#include "loop.hpp"

#include <iostream>

void Loop::after(Nanoseconds delay, Action action) {
  std::lock_guard lock(mutex);
  actions.emplace(Clock::now() + delay, std::move(action));
  changed.notify_one();
}

void Loop::run() {
  std::unique_lock lock(mutex);
  for (;;) {
    if (actions.empty()) {
      changed.wait(lock);
      continue;
    }
    auto next = actions.begin();
    if (next->first > Clock::now()) {
      changed.wait_until(lock, next->first);
      continue;
    }
    Action action = std::move(next->second);
    actions.erase(next);
    lock.unlock();
    try {
      action();
    } catch (const std::exception& error) {
      // One bad message must not kill the task.
      std::cerr << "executor: " << error.what() << std::endl;
    }
    action = nullptr;
    lock.lock();
  }
}
