/** The configuration files of a test relay's Postfix and Dovecot 2.3, which run from one folder. */

export interface Layout {
  folder: string
  /** The IP address to listen on. */
  ip: string
  /** What follows the @ in addresses. */
  domain: string
  maxMailBytes: number
}

export const dovecotConfig = ({ folder, ip }: Layout): string => `
base_dir = ${folder}/dovecot
state_dir = ${folder}/dovecot-state
log_path = ${folder}/dovecot.log
protocols = imap lmtp
listen = ${ip}
auth_mechanisms = plain
auth_username_chars =
auth_failure_delay = 0
first_valid_uid = 1
ssl = required
ssl_min_protocol = TLSv1.3
ssl_cert = <${folder}/cert.pem
ssl_key = <${folder}/key.pem
mail_location = maildir:${folder}/mail/%n
mail_fsync = never
mail_attribute_dict = proxy:${folder}/dict.socket:metadata
lmtp_add_received_header = no
passdb {
  driver = dict
  args = ${folder}/auth.conf
}
userdb {
  driver = dict
  args = ${folder}/auth.conf
}
protocol imap {
  imap_metadata = yes
}
service imap-login {
  chroot =
  service_count = 0
  inet_listener imap {
    port = 0
  }
}
service anvil {
  chroot =
  unix_listener anvil-auth-penalty {
    mode = 0
  }
}
service auth {
  unix_listener ${folder}/auth.socket {
    mode = 0666
  }
}
service lmtp {
  unix_listener ${folder}/lmtp.socket {
    mode = 0666
  }
}
`

export const dovecotAuthConfig = ({ folder }: Layout): string => `
uri = proxy:${folder}/dict.socket:auth
password_key = passdb/%w/%u
user_key = userdb/%u
iterate_disable = yes
default_pass_scheme = plain
`

export const postfixMain = ({ folder, ip, domain, maxMailBytes }: Layout): string => `
compatibility_level = 3.6
queue_directory = ${folder}/queue
data_directory = ${folder}/postfix-data
maillog_file_prefixes = ${folder}
maillog_file = ${folder}/postfix.log
myhostname = relay-${ip.replaceAll('.', '-')}.test
myorigin = ${domain}
mydestination = ${domain}
inet_interfaces = loopback-only
proxy_interfaces = ${ip}
inet_protocols = ipv4
alias_maps =
alias_database =
local_recipient_maps =
local_transport = lmtp:unix:${folder}/lmtp.socket
message_size_limit = ${maxMailBytes}
mailbox_size_limit = 0
disable_mime_input_processing = yes
in_flow_delay = 0
smtpd_peername_lookup = no
smtp_host_lookup = native
smtp_dns_support_level = disabled
smtp_bind_address = ${ip}
smtp_connect_timeout = 2s
smtpd_tls_cert_file = ${folder}/cert.pem
smtpd_tls_key_file = ${folder}/key.pem
smtpd_sasl_type = dovecot
smtpd_sasl_path = ${folder}/auth.socket
smtpd_sender_login_maps = regexp:${folder}/logins
smtpd_relay_restrictions = reject_unauth_destination
`

export const postfixMaster = ({ folder, ip }: Layout): string => `
${ip}:25 inet n - n - - smtpd
  -o smtpd_proxy_filter=unix:${folder}/incoming.socket
${ip}:465 inet n - n - - smtpd
  -o smtpd_tls_wrappermode=yes
  -o smtpd_tls_mandatory_protocols=>=TLSv1.3
  -o smtpd_sasl_auth_enable=yes
  -o smtpd_sender_restrictions=reject_sender_login_mismatch
  -o smtpd_relay_restrictions=permit_sasl_authenticated,reject
  -o smtpd_proxy_filter=unix:${folder}/outgoing.socket
reinject unix n - n - - smtpd
  -o smtpd_relay_restrictions=permit_mynetworks,reject
  -o mynetworks=127.0.0.0/8
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
tlsmgr unix - - n 1000? 1 tlsmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
flush unix n - n 1000? 0 flush
proxymap unix - - n - - proxymap
smtp unix - - n - - smtp
error unix - - n - - error
retry unix - - n - - error
lmtp unix - - n - - lmtp
anvil unix - - n - 1 anvil
scache unix - - n - 1 scache
postlog unix-dgram n - n - 1 postlogd
`
