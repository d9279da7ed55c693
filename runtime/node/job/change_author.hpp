// The author of a change is a field of ChangeRequest and ChangeInfo. This header remains for programs that include it.
#pragma once

#include <weir/wire/change_records.hpp>
