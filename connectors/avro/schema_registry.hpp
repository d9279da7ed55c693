// The registry's client, which all formats share, with what its functions for Avro need.
#pragma once

#include <weir/avro/avro.hpp>
#include <weir/avro/avro_schema.hpp>
#include <weir/registry/schema_registry.hpp>
