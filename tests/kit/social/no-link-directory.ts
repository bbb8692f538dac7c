/** Replaces PrivateBin's directory, which the share dialog reads once a link is asked for. Nothing listens on this port. */
export const NO_LINK_DIRECTORY = 'http://127.0.0.1:1/'
