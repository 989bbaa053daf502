# Writes the files at PATHS into the C++ source OUTPUT, under the names FILES. Scripts and style sheets are
# compressed with GZIP: only browsers load them, and all browsers accept gzip.
set(entries "")
foreach(file path IN ZIP_LISTS FILES PATHS)
  set(stored ${path})
  set(is_gzipped false)
  if(file MATCHES "\\.(js|css)$")
    set(stored ${OUTPUT}.gz)
    set(is_gzipped true)
    execute_process(COMMAND ${GZIP} -9 --no-name --stdout ${path} OUTPUT_FILE ${stored}
                    COMMAND_ERROR_IS_FATAL ANY)
  endif()
  file(READ ${stored} digits HEX)
  string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${digits}")
  string(APPEND entries "      {\"${file}\", \"${bytes}\"sv, ${is_gzipped}},\n")
endforeach()

file(WRITE ${OUTPUT} "#include \"host/http/dashboard_files.hpp\"

std::span<const shoal::management::DashboardFile> shoal::management::dashboard_files() {
  using namespace std::string_view_literals;
  static constexpr DashboardFile files[] = {
${entries}  };
  return files;
}
")
