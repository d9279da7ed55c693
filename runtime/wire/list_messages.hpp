// The messages about part lists (state/part_list.hpp). They require protocol 5. Values.
#pragma once

#include <weir/wire/part_messages.hpp>
#include <weir/wire/worker_messages.hpp>

namespace weir::wire {

/// A Trigger for a checkpoint in which the worker may write part lists. PartListTerms describes the other fields.
struct TriggerWithLists {
  Trigger trigger;
  std::uint64_t extends = 0;
  std::uint32_t most_direct_parts = 0;
};
WEIR_LAZY_RECORD(TriggerWithLists, trigger, extends, most_direct_parts);

/// Replaces a successful PartsCopied if some of the parts were lists. Their members must be copied next.
struct ListsCopied {
  std::uint64_t round = 0;
  std::vector<PartBytes> lists;
};
WEIR_LAZY_RECORD(ListsCopied, round, lists);

}  // namespace weir::wire
