// All that a pipeline needs to read and write Redis.
#pragma once

#include <weir/redis/redis_sinks.hpp>
#include <weir/redis/redis_sources.hpp>
