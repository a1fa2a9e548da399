/*
 * A security key made of software, as a provider for OpenSSH (SecurityKeyProvider, see
 * PROTOCOL.u2f in its source). The handle of a key is the private key itself, which is what
 * real ones take care to avoid. Only signing is there, which is what logging in needs.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* From OpenSSL's headers, which are not installed where only OpenSSH is. */
typedef struct evp_pkey_st EVP_PKEY;
typedef struct evp_md_ctx_st EVP_MD_CTX;
#define EVP_PKEY_ED25519 1087
EVP_PKEY *EVP_PKEY_new_raw_private_key(int type, void *engine, const unsigned char *key, size_t len);
void EVP_PKEY_free(EVP_PKEY *key);
EVP_MD_CTX *EVP_MD_CTX_new(void);
void EVP_MD_CTX_free(EVP_MD_CTX *ctx);
int EVP_DigestSignInit(EVP_MD_CTX *ctx, void *pctx, const void *type, void *engine, EVP_PKEY *key);
int EVP_DigestSign(EVP_MD_CTX *ctx, unsigned char *sig, size_t *siglen, const unsigned char *data, size_t len);
unsigned char *SHA256(const unsigned char *data, size_t len, unsigned char *md);

struct sk_option;
struct sk_sign_response {
	uint8_t flags;
	uint32_t counter;
	uint8_t *sig_r;
	size_t sig_r_len;
	uint8_t *sig_s;
	size_t sig_s_len;
};

uint32_t sk_api_version(void) { return 0x000a0000; }

/* These have to be there. */
int sk_enroll(void) { return -1; }
int sk_load_resident_keys(void) { return -1; }

int sk_sign(uint32_t alg, const uint8_t *message, size_t message_len, const char *application,
    const uint8_t *key_handle, size_t key_handle_len, uint8_t flags, const char *pin,
    struct sk_option **options, struct sk_sign_response **response)
{
	const int general_error = -1;
	uint8_t data[32 + 1 + 4 + 32];
	struct sk_sign_response *r = calloc(1, sizeof(*r));
	EVP_PKEY *key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, key_handle, key_handle_len);
	EVP_MD_CTX *ctx = EVP_MD_CTX_new();
	int signed_it;

	if (r == NULL || key == NULL || ctx == NULL)
		return general_error;
	usleep(1500000); /* until the finger is there */
	r->flags = flags;
	r->counter = 1;
	r->sig_r_len = 64;
	r->sig_r = calloc(1, r->sig_r_len);
	SHA256((const unsigned char *)application, strlen(application), data);
	data[32] = r->flags;
	memcpy(data + 33, "\0\0\0\1", 4);
	SHA256(message, message_len, data + 37);
	signed_it = r->sig_r != NULL && EVP_DigestSignInit(ctx, NULL, NULL, NULL, key) == 1 &&
	    EVP_DigestSign(ctx, r->sig_r, &r->sig_r_len, data, sizeof(data)) == 1;
	EVP_MD_CTX_free(ctx);
	EVP_PKEY_free(key);
	if (!signed_it)
		return general_error;
	*response = r;
	return 0;
}
