#include <weir/connectors/lost_position.hpp>

namespace weir {
namespace {

const char* words_for(PositionLoss cause) {
  switch (cause) {
    case PositionLoss::Replaced: return " is no longer the same: ";
    case PositionLoss::WentBack: return " has gone back: ";
    case PositionLoss::Expired: return " has dropped records that were not read: ";
    case PositionLoss::Gone: break;
  }
  return " is gone: ";
}

}  // namespace

std::string what_happened(const LostPosition& lost) { return lost.place + words_for(lost.cause) + lost.evidence; }

std::string to_text(const LostPosition& lost) {
  const std::string renamed =
      "to read it again and keep the job's other state, give the source another name and add --drop-state '" + lost.source + "'";
  return "source '" + lost.source + "' cannot continue: " + what_happened(lost) + "; " + (lost.way_on.empty() ? renamed : lost.way_on) +
         "; or start over";
}

}  // namespace weir
