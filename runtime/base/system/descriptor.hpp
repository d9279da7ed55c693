// A file descriptor, closed with its owner.
#pragma once

#include <utility>

#include <unistd.h>

namespace weir {

class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  ~Descriptor() { reset(); }
  Descriptor(Descriptor&& other) noexcept : number_(other.release()) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    reset();
    number_ = other.release();
    return *this;
  }

  int get() const { return number_; }
  bool valid() const { return number_ >= 0; }
  void reset() {
    if (valid()) ::close(release());
  }
  /// It is the caller's to close from now on.
  int release() { return std::exchange(number_, -1); }

 private:
  int number_;
};

}  // namespace weir
