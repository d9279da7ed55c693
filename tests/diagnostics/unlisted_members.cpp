// The compiler must warn of exactly those structs whose names begin with Incomplete; see unlisted_members_test.py.
#include <memory>

#include <weir/record/record.hpp>

namespace {

struct Padded {
  bool flag = false;
  std::optional<std::string> text;
  weir::Text name;
  weir::Decimal<10, 2> price;
  weir::EventTime at;
};
WEIR_RECORD(Padded, at, flag, text, name, price);

struct IncompleteLast {
  std::int64_t id = 0;
  std::int64_t grams = 0;
};
WEIR_RECORD(IncompleteLast, id);

struct IncompleteInPadding {
  bool flag = false;
  bool forgotten = false;
  std::optional<int> number;
  std::optional<Padded> inner;
  Padded nested;
  weir::Text name;
  std::string text;
  weir::Decimal<10, 2> price;
  weir::Duration wait;
  weir::Timestamp at;
  weir::Date day;
  std::tuple<int> single;
  std::pair<int, int> both;
  std::vector<int> list;
  std::map<int, int> map;
};
WEIR_RECORD(IncompleteInPadding, flag, number, inner, nested, name, text, price, wait, at, day, single, both, list, map);

struct Empty {};
WEIR_RECORD(Empty);

struct IncompleteWithoutFields {
  int id = 0;
};
WEIR_RECORD(IncompleteWithoutFields);

struct Base {
  int id = 0;
  bool flag = false;
};
struct Derived : Empty, Base {
  double value = 0;
};
WEIR_RECORD(Derived, id, flag, value);

struct IncompleteDerived : Base {
  std::optional<int> value;
};
WEIR_RECORD(IncompleteDerived, id, flag);

struct IncompleteBase : Base {
  double value = 0;
};
WEIR_RECORD(IncompleteBase, id, value);

struct IncompleteWithoutBase : Base {
  double value = 0;
};
WEIR_RECORD(IncompleteWithoutBase, value);

struct Constructed {
  Constructed() = default;
  bool first = false;
  double value = 0;
  bool last = false;
};
WEIR_RECORD(Constructed, first, last, value);

struct IncompleteConstructed {
  IncompleteConstructed() = default;
  std::string name;
  int count = 0;
};
WEIR_RECORD(IncompleteConstructed, name);

struct IncompleteTail {
  IncompleteTail() = default;
  std::string name;
  int count = 0;
  bool forgotten = false;
};
WEIR_RECORD(IncompleteTail, name, count);

class IncompleteBetween {
 public:
  bool first = false;
  bool second = false;
  double value = 0;

 private:
  [[maybe_unused]] short forgotten_ = 0;

 public:
  short last = 0;
};
WEIR_RECORD(IncompleteBetween, last, value, second, first);

struct Plain final {
  Plain() = default;
  double value;
  bool flag;
};
WEIR_RECORD(Plain, value, flag);

struct Aligned {
  Aligned() = default;
  bool flag = false;
  alignas(64) int count = 0;
};
WEIR_RECORD(Aligned, flag, count);

struct Virtual {
  virtual ~Virtual() = default;
  bool done = false;
};
WEIR_RECORD(Virtual, done);

struct VirtualDerived : Base, Virtual {
  std::string name;
  short count = 0;
};
WEIR_RECORD(VirtualDerived, id, flag, done, name, count);

struct SharedBase : virtual Base {
  virtual ~SharedBase() = default;
  double value = 0;
};
WEIR_RECORD(SharedBase, id, flag, value);

struct IncompleteVirtual : Virtual {
  int count = 0;
  int forgotten = 0;
};
WEIR_RECORD(IncompleteVirtual, done, count);

struct Cached {
  int id = 0;
  std::shared_ptr<int> cache;
  char scratch[3]{};
};
WEIR_TRANSIENT(Cached, cache, scratch);
WEIR_RECORD(Cached, id);

struct IncompleteCached {
  int id = 0;
  std::shared_ptr<int> cache;
  int forgotten = 0;
};
WEIR_TRANSIENT(IncompleteCached, cache);
WEIR_RECORD(IncompleteCached, id);

class Private {
 public:
  int id = 0;

 private:
  std::string cache_;
};
WEIR_TRANSIENT(Private);
WEIR_RECORD(Private, id);

}  // namespace
