// Everything a pipeline author needs: #include <weir/weir.hpp>.
#pragma once

// First the headers that report an author's mistakes: above each error the compiler lists the includes that led to it.
#include <weir/record/record.hpp>

#include <weir/operators/check.hpp>
#include <weir/operators/stream.hpp>

#include <weir/operators/operators.hpp>

#include <weir/connectors/connectors.hpp>
