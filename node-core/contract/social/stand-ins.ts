/** The text that redaction writes in place of a find, a home folder or a login. In code, a stand-in may be quoted or an identifier. */
export const anyStandIn =
  /"?\[redacted[^\]]{0,30}\]"?|[Rr]edacted(?:_[a-z]+){1,2}(?:_\d+)?|~(?:user\d+)?|(?<![A-Za-z])user\d*(?![A-Za-z])/

/** A stand-in that Markdown would take for a link or its definition, as in `[redacted name 1]: Yes`. */
export const standInLikeLink = /\[redacted[ a-z\d]{0,40}\](?=[(:])/g
