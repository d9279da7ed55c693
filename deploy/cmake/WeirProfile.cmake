# weir_embed_profile(<target>): defines build_profile() of runtime/base/system/installation.hpp in a library.
function(weir_embed_profile target)
  set(name "$<$<NOT:$<CONFIG:Release>>:$<CONFIG>>")
  set(option "")
  if(NOT WEIR_SANITIZE STREQUAL "off")
    set(name "${WEIR_SANITIZE} sanitizer")
    set(option " --sanitize ${WEIR_SANITIZE}")
  elseif(WEIR_QUICK)
    set(name quick)
    set(option " --quick")
  endif()
  set(file "${PROJECT_BINARY_DIR}/build_profile_$<CONFIG>.cpp")
  file(GENERATE OUTPUT "${file}" CONTENT "#include <weir/base/installation.hpp>
weir::BuildProfile weir::build_profile() { return {\"${name}\", \"deploy/build${option} --without-tests weir\"}; }
")
  target_sources(${target} PRIVATE "${file}")
endfunction()
