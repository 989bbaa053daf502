shoal_test(unit_host_rehearsal LABEL unit SOURCES observation_test.cpp LINKS shoal_rehearsal)
