/** An error in OAuth's own form (RFC 6749, section 5.2). Its message never repeats what the caller sent. */
export class OAuthError extends Error {
  readonly code:
    | 'invalid_request'
    | 'invalid_client'
    | 'invalid_grant'
    | 'invalid_target'
    | 'invalid_client_metadata'
    | 'invalid_redirect_uri'
    | 'unsupported_grant_type'
    | 'unsupported_response_type'

  constructor(code: OAuthError['code'], message: string) {
    super(message)
    this.code = code
  }
}
