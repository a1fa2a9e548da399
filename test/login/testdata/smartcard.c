/* A PKCS#11 provider without a card. It notes that somebody has come to ask. */
#include <fcntl.h>

int C_GetFunctionList(void **list)
{
	const int general_error = 5;

	creat(ASKED, 0600);
	return general_error;
}
