// Before the first copy of a database, finds all settings, privileges and tables that would fail the job, so that one message lists them.
#pragma once

#include <weir/postgres/database_publication.hpp>

namespace weir::postgres {

/// Changes nothing. Fails the job if there is a problem; an unusable table is none with TableErrors::Hold.
void check_source_database(CaptureSession& session, DatabasePublication& publication, TableErrors table_errors);

}  // namespace weir::postgres
