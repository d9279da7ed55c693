// Read before each file that clang-tidy checks. Cap'n Proto 0.9 compares a text with a kj::StringPtr by the reversed member operator, which
// clang refuses from version 16 on, since the class has a != as well.
namespace kj {
class StringPtr;
bool operator==(const char* text, const StringPtr& other);
bool operator!=(const char* text, const StringPtr& other);
}  // namespace kj
