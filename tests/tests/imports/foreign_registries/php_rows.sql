-- A small registry on 2027-03-01, with rows as the PHP version writes them.
USE registry;
REPLACE INTO settings (name, value) VALUES ('handle', 'RXX'), ('currency', 'EUR'), ('secureAuthInfoTransfer', 'on');

INSERT INTO domain_tld (id, tld, idn_table, secure) VALUES (7, '.moved', '/^[a-z0-9-]+$/', 0);
INSERT INTO domain_price (tldid, command, m12, m24, m36, m48, m60, m72, m84, m96, m108, m120) VALUES
  (7, 'create', 8, 15, 24, 32, 40, 48, 56, 64, 72, 80),
  (7, 'renew', 7, 14, 21, 28, 35, 42, 49, 56, 63, 70),
  (7, 'transfer', 6, 12, 18, 24, 30, 36, 42, 48, 54, 60);
INSERT INTO domain_restore_price (tldid, registrar_id, price) VALUES (7, NULL, 45), (7, 11, 30);
INSERT INTO premium_domain_categories (category_id, category_name, category_price) VALUES (1, 'Gold Tier', 500), (2, 'Standard', 90);
INSERT INTO premium_domain_pricing (domain_name, tld_id, category_id) VALUES
  ('Rich.moved', 7, 1), ('free-gold.moved', 7, 1), ('king.moved', 7, 1), ('label', 7, 2), ('unpriced.moved', 7, NULL);
INSERT INTO reserved_domain_names (name, type) VALUES ('king', 'reserved'), ('army', 'restricted');

INSERT INTO registrar (id, clid, name, iana_id, pw, prefix, email, url, whois_server, rdap_server, abuse_email, abuse_phone,
    accountBalance, ssl_fingerprint, crdate, lastupdate) VALUES
  (11, 'oldreg', 'Old "Names", Ltd', 9998, '$argon2id$v=19$x', 'ON', 'info@old.example', 'https://old.example', 'whois.old.example',
    'rdap.old.example', 'abuse@old.example', '+371.5550001', 120, REPEAT('AB', 32), '2015-01-01', '2020-01-01'),
  (12, 'plainreg', 'Plain', NULL, '$argon2id$v=19$y', 'PL', 'info@plain.example', '', '', 'https://rdap.plain.example/v1//', '', '0',
    0, NULL, '2016-01-01', '2020-01-01');
INSERT INTO registrar_whitelist (registrar_id, addr) VALUES (11, '192.0.2.0/24'), (11, '2001:db8::7');
INSERT INTO registrar_contact (registrar_id, type, first_name, last_name, email, voice, street1, city, pc, cc) VALUES
  (11, 'billing', 'Bo', 'Probe', 'bo@old.example', '+371.5550009', '9 Other Road', 'Ogre', NULL, 'lv'),
  (11, 'owner', 'Ada', 'Probe', 'ada@old.example', '+371.5550002', '1 Harbour Road', 'Riga', 'LV-1050', 'lv'),
  (12, 'owner', 'Cy', 'Probe', 'cy@plain.example', '', '', 'Lund', '', 'se');

INSERT INTO contact (id, identifier, email, voice, voice_x, nin, nin_type, clid, crid, crdate, disclose_email) VALUES
  (1, 'c-private', 'eve@mail.example', '+371.5550003', 12, '010190-12345', 'personal', 11, 11, '2019-02-03 04:05:06.789', '0'),
  (2, 'c-open', 'shop@mail.example', NULL, NULL, NULL, 'business', 11, 11, '2019-02-03', '1');
INSERT INTO contact_postalInfo (contact_id, type, name, org, street1, city, cc, disclose_name_int, disclose_org_loc, disclose_addr_int) VALUES
  (1, 'int', 'Eve O''Probe', NULL, '2 Hill \\ Road\r\nFloor 3', 'Riga', 'LV', '0', '1', '0'),
  (1, 'loc', 'Ēve Probe', 'Māja', 'Kalna iela 2', 'Rīga', 'LV', '1', '0', '1'),
  (2, 'int', 'Shop', 'Shop, "Ltd"', '3 Market', 'Lund', 'se', '1', '1', '1');
INSERT INTO contact_status (contact_id, status) VALUES (1, 'clientDeleteProhibited'), (2, 'ok');

INSERT INTO domain (id, name, tldid, registrant, clid, crid, crdate, exdate) VALUES
  (1, 'hashed.moved', 7, 1, 11, 11, '2020-01-01', '2028-01-01'),
  (2, 'clear.moved', 7, 2, 11, 12, '2020-01-01', '2028-01-01'),
  (3, 'keyed.moved', 7, 2, 11, 11, '2020-01-01', '2028-01-01'),
  (4, 'rich.moved', 7, 2, 11, 11, '2020-01-01', '2028-01-01'),
  (5, 'auto.moved', 7, 2, 11, 11, '2020-02-20', '2027-02-20'),
  (6, 'deleted.moved', 7, 2, 11, 11, '2020-01-01', '2028-01-01'),
  (7, 'leaving.moved', 7, 2, 11, 11, '2020-01-01', '2028-01-01'),
  (8, 'renewed.moved', 7, 2, 11, 11, '2020-01-01', '2030-01-01'),
  (9, 'arrived.moved', 7, 2, 11, 12, '2020-01-01', '2028-01-01');
-- MariaDB assigns from left to right, so renewedDate gets the new expiry.
UPDATE domain SET exdate = '2028-02-20', renewedDate = exdate, rgpstatus = 'autoRenewPeriod', autoRenewPeriod = 12 WHERE id = 5;
UPDATE domain SET rgpstatus = 'redemptionPeriod', delTime = '2027-02-25' WHERE id = 6;
UPDATE domain SET trstatus = 'pending', reid = 12, redate = '2027-02-28', acid = 11, acdate = '2027-03-05', transfer_exdate = '2029-01-01' WHERE id = 7;
UPDATE domain SET rgpstatus = 'renewPeriod', renewPeriod = 24, renewedDate = '2027-02-27', lastupdate = '2027-02-28', upid = 11 WHERE id = 8;
UPDATE domain SET rgpstatus = 'transferPeriod', transferPeriod = 0, trdate = '2027-02-27', trstatus = 'clientApproved',
  reid = 11, redate = '2027-02-26', acid = 12, acdate = '2027-02-27' WHERE id = 9;
UPDATE domain SET idnlang = 'lv' WHERE id = 2;
INSERT INTO domain_status (domain_id, status) VALUES (1, 'ok'), (4, 'clientHold'), (4, 'serverDeleteProhibited'), (6, 'pendingDelete'), (7, 'pendingTransfer');
INSERT INTO domain_contact_map (domain_id, contact_id, type) VALUES (2, 1, 'admin'), (2, 1, 'tech'), (2, 2, 'tech'), (2, 2, 'billing');

SET @hash = CONCAT('sha256$', REPEAT('5a', 16), '$', SHA2(CONCAT(UNHEX(REPEAT('5a', 16)), 'h7Kq2mZp9RtW4bNcX3vLe8YdF'), 256));
INSERT INTO domain_authInfo (domain_id, authinfo) VALUES (1, @hash), (2, 'Hk2!IFF9o6+ymYzf');
INSERT INTO contact_authInfo (contact_id, authinfo) VALUES (1, @hash);

INSERT INTO host (id, name, domain_id, clid, crid, crdate) VALUES
  (1, 'ns1.clear.moved', 2, 11, 11, '2020-01-02'), (2, 'ns.outside.invalid', NULL, 12, 12, '2020-01-02');
INSERT INTO host_addr (host_id, addr, ip) VALUES (1, '192.0.2.53', 'v4'), (1, '2001:db8::53', 'v6');
INSERT INTO host_status (host_id, status) VALUES (1, 'clientUpdateProhibited');
INSERT INTO domain_host_map (domain_id, host_id) VALUES (2, 1), (2, 2), (3, 2);

INSERT INTO secdns (domain_id, interface, keytag, alg, digesttype, digest) VALUES (2, 'dsData', 4711, 13, 2, REPEAT('A5', 32));
-- A key comes with its DS. This Ed25519 key is the one in RFC 8080 section 6.1.
SET @key = 'l02Woi0iS8Aa25FQkUd9RMzZHJpBoRQwAQEX1SxZJA4=';
INSERT INTO secdns (domain_id, interface, keytag, alg, digesttype, digest, flags, protocol, keydata_alg, pubkey) VALUES
  (3, 'keyData', 3613, 15, 2, UPPER(SHA2(CONCAT(X'05', 'keyed', X'05', 'moved', X'00', X'0101030F', FROM_BASE64(@key)), 256)), 257, 3, 15, @key);

INSERT INTO poll (registrar_id, qdate, msg) VALUES (11, '2027-02-28', 'Transfer requested.');

-- What a later version might add.
ALTER TABLE domain ADD (registry_lock TINYINT, unused_yet TEXT);
UPDATE domain SET registry_lock = 0 WHERE id <= 3;
CREATE TABLE domain_notes (note TEXT);
INSERT INTO domain_notes VALUES ('a'), ('b');
