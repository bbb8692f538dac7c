# Registers `vivim:` links and "Open with" entries, which electron-builder's Windows script omits.
# Default file handlers are not changed.

!define LINKS "Software\Classes\vivim"
!define EXPORTS "Software\Classes\VIVIM.Export"

!macro customInstall
  # See `allowSandboxToRead` in resources/scripts/windows-checks.mjs.
  nsExec::Exec '"$SYSDIR\icacls.exe" "$INSTDIR" /grant *S-1-15-2-2:(OI)(CI)(RX)'
  Pop $0

  WriteRegStr SHELL_CONTEXT "${LINKS}" "" "URL:VIVIM"
  WriteRegStr SHELL_CONTEXT "${LINKS}" "URL Protocol" ""
  WriteRegStr SHELL_CONTEXT "${LINKS}\DefaultIcon" "" "$appExe,0"
  WriteRegStr SHELL_CONTEXT "${LINKS}\shell\open\command" "" '"$appExe" "%1"'

  WriteRegStr SHELL_CONTEXT "${EXPORTS}" "" "Conversation export"
  WriteRegStr SHELL_CONTEXT "${EXPORTS}\DefaultIcon" "" "$appExe,0"
  WriteRegStr SHELL_CONTEXT "${EXPORTS}\shell\open\command" "" '"$appExe" "%1"'
  WriteRegNone SHELL_CONTEXT "Software\Classes\.zip\OpenWithProgids" "VIVIM.Export"
  WriteRegNone SHELL_CONTEXT "Software\Classes\.json\OpenWithProgids" "VIVIM.Export"
  WriteRegNone SHELL_CONTEXT "Software\Classes\.jsonl\OpenWithProgids" "VIVIM.Export"
  # SHCNE_ASSOCCHANGED: the uninstaller already sends this notification.
  System::Call "shell32::SHChangeNotify(i, i, i, i) v (0x08000000, 0, 0, 0)"
!macroend

# Also runs during an update. The new version's installer then restores these keys.
!macro customUnInstall
  ReadRegStr $0 SHELL_CONTEXT "${LINKS}\shell\open\command" ""
  # Another installation may have taken over the protocol.
  ${if} $0 == '"$INSTDIR\${APP_EXECUTABLE_FILENAME}" "%1"'
    DeleteRegKey SHELL_CONTEXT "${LINKS}"
  ${endIf}
  DeleteRegKey SHELL_CONTEXT "${EXPORTS}"
  DeleteRegValue SHELL_CONTEXT "Software\Classes\.zip\OpenWithProgids" "VIVIM.Export"
  DeleteRegValue SHELL_CONTEXT "Software\Classes\.json\OpenWithProgids" "VIVIM.Export"
  DeleteRegValue SHELL_CONTEXT "Software\Classes\.jsonl\OpenWithProgids" "VIVIM.Export"
!macroend
