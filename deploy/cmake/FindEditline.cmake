# Finds libedit, and defines Editline::edit.
include(FindPackageHandleStandardArgs)

find_path(Editline_INCLUDE_DIR editline/readline.h)
find_library(Editline_LIBRARY edit)
mark_as_advanced(Editline_INCLUDE_DIR Editline_LIBRARY)

find_package_handle_standard_args(Editline REQUIRED_VARS Editline_LIBRARY Editline_INCLUDE_DIR
  REASON_FAILURE_MESSAGE "install libedit-dev")
if(Editline_FOUND AND NOT TARGET Editline::edit)
  add_library(Editline::edit UNKNOWN IMPORTED)
  set_target_properties(Editline::edit PROPERTIES
    IMPORTED_LOCATION "${Editline_LIBRARY}" INTERFACE_INCLUDE_DIRECTORIES "${Editline_INCLUDE_DIR}")
endif()
