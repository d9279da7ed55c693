// The events and their generator are Weir's, since SQL's connector 'nexmark' makes the same ones.
#pragma once

#include <weir/connectors/nexmark_generator.hpp>

namespace nexmark {

using namespace weir::nexmark_events;

}  // namespace nexmark
