-- Six tables with 100 rows for the snapshot, and a publication for each.
SELECT format('CREATE TABLE %I (id INT PRIMARY KEY)', name),
       format('INSERT INTO %I SELECT generate_series(1, 100)', name),
       format('CREATE PUBLICATION %1$I FOR TABLE %1$I', name)
FROM unnest(ARRAY['orders', 'payments', 'invoices', 'shipments', 'customers', 'products']) AS name \gexec
