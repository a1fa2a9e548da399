// Package ldaplogin compares the verdicts of "novatui starvault login" with real logins through Vault, against
// OpenLDAP and, in the campaign, against Samba as Active Directory.
package ldaplogin
