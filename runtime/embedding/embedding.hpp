// Everything that a service needs to run a pipeline in its own process: Admin::start, Inlet and the callback sinks. See weir_embed().
#pragma once

#include <weir/admin/admin.hpp>
#include <weir/embedding/callbacks.hpp>
#include <weir/embedding/inlet.hpp>
#include <weir/weir.hpp>
