-- A repeated id violates the primary key, which undoes its statement. The caller then reads the first result.
-- Nothing expires here, and accounts are numbers. Both favour PostgreSQL.
CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL CHECK (balance >= 0)) WITH (fillfactor = 80);
CREATE TABLE requests (account int, id uuid, fingerprint bigint, balance bigint, at timestamptz DEFAULT now(),
                       PRIMARY KEY (account, id));

CREATE FUNCTION transfer(payer int, payee int, cents int, request bigint) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE rest bigint;
BEGIN
  -- The higher account is locked first, so there is no deadlock.
  IF payee > payer THEN UPDATE accounts SET balance = balance + cents WHERE id = payee; END IF;
  UPDATE accounts SET balance = balance - cents WHERE id = payer RETURNING balance INTO rest;
  INSERT INTO requests VALUES (payer, md5(request::text)::uuid, hashint4extended(payee, cents), rest);
  IF payee <= payer THEN UPDATE accounts SET balance = balance + cents WHERE id = payee; END IF;
  RETURN rest;
END $$;
