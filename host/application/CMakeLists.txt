pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)

shoal_library(shoal_application
  SOURCES
    applies.cpp
    automatic_raise.cpp
    blob_reader.cpp
    calls.cpp
    changes.cpp
    consents.cpp
    controller.cpp
    defaults.cpp
    disk_revisions.cpp
    draft.cpp
    edits.cpp
    elements.cpp
    host_file.cpp
    keeper.cpp
    lifecycle.cpp
    module_commands.cpp
    plan.cpp
    revision.cpp
    stored_files.cpp
    stored_history.cpp
    verdict.cpp
    versions.cpp
  LINKS shoal_config shoal_deployment)
target_link_libraries(shoal_application PUBLIC shoal_journal shoal_module_input PRIVATE PkgConfig::SODIUM)
