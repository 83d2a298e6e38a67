// Value types with the same memory layout as in libmesos.so.
#pragma once
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <new>
#include <string>
#include <utility>

/** An optional value. The value's destructor is never called. */
template <typename T> class Option {
  int isNone = 1;
  union { T value; };

 public:
  Option() {}
  Option(const T& some) : isNone(0), value(some) {}
  /** Holds a default-constructed value. */
  explicit Option(std::in_place_t) : isNone(0), value() {}
  Option(const Option& other) : isNone(other.isNone) {
    if (!isNone) new (&value) T(other.value);
  }
  ~Option() {}
  bool isSome() const { return !isNone; }
  const T& get() const { return value; }
  T& get() { return value; }
};

struct Nothing {};
struct Error { std::string message; };

/** A value or an error. */
template <typename T, typename E = Error> struct Try {
  Option<T> value;
  Option<E> error;

  /** Returns the value, or prints `what` with the error and exits. */
  T orExit(const std::string& what) const {
    if (value.isSome()) return value.get();
    std::cerr << what << ": " << error.get().message << std::endl;
    std::exit(EXIT_FAILURE);
  }
};

class Duration {
  int64_t nanoseconds;

 public:
  explicit Duration(int64_t nanoseconds) : nanoseconds(nanoseconds) {}
  /** "500ms", "4secs", "2weeks" */
  static Try<Duration> parse(const std::string&);
};
