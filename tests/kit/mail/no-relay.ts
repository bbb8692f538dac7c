/** Replaces the list of public mail relays in every test's node. The address guard refuses it, so nothing is looked up or dialled. */
export const NO_MAIL_RELAY = '192.0.2.1'
