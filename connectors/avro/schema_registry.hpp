// The registry's client, which all formats share.
#pragma once

#include <weir/avro/avro.hpp>
#include <weir/registry/schema_registry.hpp>
