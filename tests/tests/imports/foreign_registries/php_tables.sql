-- The names and types that the database of Namingo's PHP version has, as far as the export and its test need them.
CREATE DATABASE registry CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;
USE registry;

CREATE TABLE settings (name VARCHAR(64) PRIMARY KEY, value VARCHAR(255));
CREATE TABLE domain_tld (id SERIAL, tld VARCHAR(32), idn_table VARCHAR(255), secure TINYINT);
CREATE TABLE domain_price (id SERIAL, tldid INT, registrar_id INT, command ENUM('create', 'renew', 'transfer'),
  m0 DEC(10, 2) DEFAULT 0, m12 DEC(10, 2), m24 DEC(10, 2), m36 DEC(10, 2), m48 DEC(10, 2), m60 DEC(10, 2),
  m72 DEC(10, 2), m84 DEC(10, 2), m96 DEC(10, 2), m108 DEC(10, 2), m120 DEC(10, 2));
CREATE TABLE domain_restore_price (id SERIAL, tldid INT, registrar_id INT, price DEC(10, 2));
CREATE TABLE premium_domain_categories (category_id SERIAL, category_name VARCHAR(255), category_price DEC(10, 2));
CREATE TABLE premium_domain_pricing (id SERIAL, domain_name VARCHAR(255), tld_id INT, category_id INT);
CREATE TABLE reserved_domain_names (id SERIAL, name VARCHAR(68), type ENUM('reserved', 'restricted'));

CREATE TABLE registrar (id SERIAL, clid VARCHAR(16), name VARCHAR(255), iana_id INT, pw VARCHAR(256), prefix CHAR(5),
  email VARCHAR(255), url VARCHAR(255), whois_server VARCHAR(255), rdap_server VARCHAR(255), abuse_email VARCHAR(255),
  abuse_phone VARCHAR(255), accountBalance DEC(12, 2) DEFAULT 0, creditLimit DEC(12, 2) DEFAULT 0, ssl_fingerprint CHAR(64),
  crdate DATETIME(3), lastupdate TIMESTAMP(3) NULL);
CREATE TABLE registrar_whitelist (id SERIAL, registrar_id INT, addr VARCHAR(45));
CREATE TABLE registrar_contact (id SERIAL, registrar_id INT, type ENUM('owner', 'admin', 'billing', 'tech', 'abuse'),
  first_name VARCHAR(255), last_name VARCHAR(255), email VARCHAR(255), voice VARCHAR(17), fax VARCHAR(17),
  street1 VARCHAR(255), street2 VARCHAR(255), street3 VARCHAR(255), city VARCHAR(255), sp VARCHAR(255), pc VARCHAR(16), cc CHAR(2));

-- Hosts, contacts and domains share these columns.
CREATE TABLE host (id SERIAL, clid INT, crid INT, upid INT, crdate DATETIME(3), lastupdate DATETIME(3), trdate DATETIME(3));
CREATE TABLE contact LIKE host;
ALTER TABLE contact ADD (trstatus VARCHAR(15), reid INT, redate DATETIME(3), acid INT, acdate DATETIME(3));
CREATE TABLE domain LIKE contact;

ALTER TABLE host ADD (name VARCHAR(255), domain_id INT);
CREATE TABLE host_addr (id SERIAL, host_id INT, addr VARCHAR(45), ip ENUM('v4', 'v6'));
CREATE TABLE host_status (id SERIAL, host_id INT, status VARCHAR(30));

ALTER TABLE contact ADD (identifier VARCHAR(255), email VARCHAR(255), voice VARCHAR(17), voice_x INT, fax VARCHAR(17), fax_x INT,
  nin VARCHAR(255), nin_type ENUM('personal', 'business'), disclose_voice ENUM('0', '1') DEFAULT '1',
  disclose_fax ENUM('0', '1') DEFAULT '1', disclose_email ENUM('0', '1') DEFAULT '1');
CREATE TABLE contact_postalInfo (id SERIAL, contact_id INT, type ENUM('int', 'loc'), name VARCHAR(255), org VARCHAR(255),
  street1 VARCHAR(255), street2 VARCHAR(255), street3 VARCHAR(255), city VARCHAR(255), sp VARCHAR(255), pc VARCHAR(16), cc CHAR(2),
  disclose_name_int ENUM('0', '1') DEFAULT '1', disclose_org_int ENUM('0', '1') DEFAULT '1', disclose_addr_int ENUM('0', '1') DEFAULT '1',
  disclose_name_loc ENUM('0', '1') DEFAULT '1', disclose_org_loc ENUM('0', '1') DEFAULT '1', disclose_addr_loc ENUM('0', '1') DEFAULT '1');
CREATE TABLE contact_authInfo (id SERIAL, contact_id INT, authtype ENUM('pw', 'ext') DEFAULT 'pw', authinfo VARCHAR(255));
CREATE TABLE contact_status (id SERIAL, contact_id INT, status VARCHAR(30));

ALTER TABLE domain ADD (name VARCHAR(68), tldid INT, registrant INT, exdate DATETIME(3), transfer_exdate DATETIME(3),
  idnlang VARCHAR(16), tm_phase TEXT DEFAULT 'NONE', rgpstatus VARCHAR(20), delTime DATETIME(3), resTime DATETIME(3),
  renewedDate DATETIME(3), addPeriod TINYINT, autoRenewPeriod TINYINT, renewPeriod TINYINT, transferPeriod TINYINT);
CREATE TABLE domain_contact_map (id SERIAL, domain_id INT, contact_id INT, type ENUM('admin', 'billing', 'tech'));
CREATE TABLE domain_host_map (id SERIAL, domain_id INT, host_id INT);
CREATE TABLE domain_authInfo (id SERIAL, domain_id INT, authtype ENUM('pw', 'ext') DEFAULT 'pw', authinfo VARCHAR(255));
CREATE TABLE domain_status (id SERIAL, domain_id INT, status VARCHAR(30));
CREATE TABLE secdns (id SERIAL, domain_id INT, interface ENUM('dsData', 'keyData'), maxsiglife INT, keytag INT, alg INT,
  digesttype INT, digest VARCHAR(96), flags INT, protocol INT, keydata_alg INT, pubkey VARCHAR(255));

CREATE TABLE poll (id SERIAL, registrar_id INT, qdate DATETIME(3), msg TEXT);
CREATE TABLE allocation_tokens (token VARCHAR(255));
