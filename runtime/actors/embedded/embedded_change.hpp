#pragma once
#include <weir/actors/job_actor.hpp>  // has the messages that change a job in this process
