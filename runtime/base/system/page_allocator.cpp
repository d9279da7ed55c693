#include <weir/base/page_allocator.hpp>

#include <cstdint>

#include <sys/mman.h>
#include <unistd.h>

namespace weir::detail {
namespace {

/// Rounds up to normal pages, because a memory limit would count all of a partly used huge page.
std::size_t whole_pages(std::size_t bytes) {
  const auto page = static_cast<std::size_t>(::getpagesize());
  return (bytes + page - 1) / page * page;
}

// Under a memory limit, the heap may have free space that the system counts as used. Blocks from the heap are recognized by this offset.
constexpr std::size_t kHeapOffset = 4096;
constexpr std::align_val_t kHeapAlignment{2 * kHeapOffset};

void* from_heap(std::size_t bytes) { return static_cast<char*>(::operator new(bytes + kHeapOffset, kHeapAlignment)) + kHeapOffset; }

}  // namespace

void* map_pages(std::size_t bytes) {
  const std::size_t size = whole_pages(bytes);
  if (size < bytes || size + kHugePage < size) throw std::bad_alloc();
  void* const mapped = mmap(nullptr, size + kHugePage, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (mapped == MAP_FAILED) return from_heap(bytes);
  const auto begin = reinterpret_cast<std::uintptr_t>(mapped);
  const std::size_t before = (kHugePage - begin % kHugePage) % kHugePage;  // up to the first huge page
  char* const memory = static_cast<char*>(mapped) + before;
  if (before > 0) munmap(mapped, before);
  if (before < kHugePage) munmap(memory + size, kHugePage - before);
  madvise(memory, size, MADV_HUGEPAGE);  // only a hint: without huge pages, access is just slower
  return memory;
}

void unmap_pages(void* memory, std::size_t bytes) noexcept {
  if (reinterpret_cast<std::uintptr_t>(memory) % kHugePage == 0) munmap(memory, whole_pages(bytes));
  else ::operator delete(static_cast<char*>(memory) - kHeapOffset, kHeapAlignment);
}

}  // namespace weir::detail

void weir::prefer_huge_pages(void* memory, std::size_t bytes) {
  using namespace detail;
  const std::size_t before = (kHugePage - reinterpret_cast<std::uintptr_t>(memory) % kHugePage) % kHugePage;
  if (bytes >= before + kHugePage) madvise(static_cast<char*>(memory) + before, (bytes - before) / kHugePage * kHugePage, MADV_HUGEPAGE);
}
