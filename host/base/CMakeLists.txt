shoal_library(shoal_host_base SOURCES worker.cpp LINKS Threads::Threads)
