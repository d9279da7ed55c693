// Everything a pipeline author needs: #include <weir/weir.hpp>.
#pragma once

#include <weir/connectors/connectors.hpp>
#include <weir/operators/operators.hpp>
