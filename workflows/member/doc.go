// Package member plans the procedures that change single members: restart, rejoin, join, remove and readdress.
package member
