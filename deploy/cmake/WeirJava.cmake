# The target weir_java: lib/weir/java, with the host of Java functions (runtime/java) and the libraries that runtime/java/fetch downloads.
# Without these or a JDK the target is left out.
function(weir_add_java_host)
  set(folder "${PROJECT_SOURCE_DIR}/runtime/java")
  set(output "${PROJECT_BINARY_DIR}/lib/weir/java")
  set(scratch "${PROJECT_BINARY_DIR}/java")
  set(cache "$ENV{HOME}/.cache/weir/java")
  if(NOT "$ENV{XDG_CACHE_HOME}" STREQUAL "")
    set(cache "$ENV{XDG_CACHE_HOME}/weir/java")
  endif()
  file(GLOB fetched CONFIGURE_DEPENDS "${cache}/*.jar")
  find_package(Java 17 QUIET COMPONENTS Development)
  if(NOT Java_FOUND)
    message(STATUS "Weir: no Java functions; they need a JDK of version 17 or later")
    return()
  endif()

  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${folder}/libraries.txt")
  file(STRINGS "${folder}/libraries.txt" lines REGEX "^[^#]")
  set(jars "")
  foreach(line IN LISTS lines)
    string(REGEX REPLACE "^[^ ]+ ([^ ]+) ([^ ]+) .*" "\\1-\\2.jar" jar "${line}")
    if(NOT "${cache}/${jar}" IN_LIST fetched)
      message(STATUS "Weir: no Java functions, since ${cache} has no ${jar}; run deploy/setup package")
      return()
    endif()
    file(COPY "${cache}/${jar}" DESTINATION "${output}")
    list(APPEND jars ${jar})
  endforeach()
  configure_file("${folder}/libraries.txt" "${output}/LICENSES.txt" COPYONLY)

  # Kryo serializes the JDK's classes by reflection.
  set(opened lang io math net nio text time util util.concurrent util.concurrent.atomic util.concurrent.locks)
  list(JOIN opened "\n  java.base/java." opened)
  list(JOIN jars "\n  " listed)
  file(CONFIGURE OUTPUT "${scratch}/manifest" CONTENT "Main-Class: weir.host.Host\nClass-Path: ${listed}\nAdd-Opens: java.base/java.${opened}\n")
  list(JOIN jars ":" class_path)
  file(GLOB sources CONFIGURE_DEPENDS "${folder}/weir/host/*.java")
  # Flink's classes refer to annotations that are not on the class path.
  add_custom_command(OUTPUT "${output}/weir-host.jar"
    COMMAND "${CMAKE_COMMAND}" -E rm -rf "${scratch}/classes"
    COMMAND "${Java_JAVAC_EXECUTABLE}" -J-XX:TieredStopAtLevel=1 --release 17 -proc:none -Xlint:all,-classfile -Werror
      -cp "${class_path}" -d "${scratch}/classes" ${sources}
    COMMAND "${Java_JAR_EXECUTABLE}" --create --file weir-host.jar --manifest "${scratch}/manifest" -C "${scratch}/classes" .
    DEPENDS ${sources} "${scratch}/manifest" WORKING_DIRECTORY "${output}" VERBATIM)
  add_custom_target(weir_java DEPENDS "${output}/weir-host.jar")
  add_dependencies(weir weir_java)
endfunction()
