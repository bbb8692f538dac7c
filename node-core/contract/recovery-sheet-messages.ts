/** The terminal, the desktop shell and the browser all write the sheet, so its text is in none of their catalogues. */
const command = '      vivim restore FOLDER'

export const sheetMessages = {
  en: {
    title: 'VIVIM recovery sheet',
    keep: 'Print this, or keep it in a password manager. Keep it away from your computer\nand from your backups. Whoever has these words controls your account.',
    phrase: 'Recovery phrase:',
    household: 'If you lose your phone, open this address at home on the new one, and sign in with this sheet:',
    backups: 'Your backups are in:',
    steps: `To restore on a new computer:

   1. Install VIVIM, and connect the disk or cloud folder with the backups.
   2. In the app, choose “I already use VIVIM”, then “Restore an existing account”. Or run:
${command}
   3. Enter the 24 words.

If only the keychain is lost, run: vivim account recover`,
  },
  de: {
    title: 'VIVIM-Wiederherstellungsblatt',
    keep: 'Drucke es aus oder lege es in einen Passwortmanager, getrennt von Computer\nund Sicherungen. Wer diese Wörter hat, verfügt über dein Konto.',
    phrase: 'Wiederherstellungsphrase:',
    household: 'Wenn du dein Telefon verlierst, öffne zu Hause auf dem neuen diese Adresse und melde dich mit diesem Blatt an:',
    backups: 'Deine Sicherungen liegen in:',
    steps: `Auf einem neuen Computer:

   1. Installiere VIVIM und verbinde den Datenträger oder Cloud-Ordner.
   2. Stelle in der App ein bestehendes Konto wieder her. Oder führe aus:
${command}
   3. Gib die 24 Wörter ein.

Fehlt nur der Schlüsselbund: vivim account recover`,
  },
  es: {
    title: 'Hoja de recuperación de VIVIM',
    keep: 'Imprímela o guárdala en un gestor de contraseñas, lejos de tu equipo y de\ntus copias. Quien tenga estas palabras controla tu cuenta.',
    phrase: 'Frase de recuperación:',
    household: 'Si pierdes el teléfono, abre esta dirección en casa con el nuevo e inicia sesión con esta hoja:',
    backups: 'Tus copias están en:',
    steps: `Para restaurar en un equipo nuevo:

   1. Instala VIVIM y conecta el disco o la carpeta en la nube con las copias.
   2. En la aplicación, restaura una cuenta existente. O ejecuta:
${command}
   3. Escribe las 24 palabras.

Si solo se perdió el llavero: vivim account recover`,
  },
  ja: {
    title: 'VIVIM 復元シート',
    keep: '印刷するかパスワード管理ツールに入れ、コンピューターやバックアップとは\n別に保管してください。この単語を知る人はアカウントを操作できます。',
    phrase: '復元フレーズ:',
    household: 'スマートフォンをなくしたら、自宅で新しい端末からこのアドレスを開き、このシートでサインインします:',
    backups: 'バックアップの場所:',
    steps: `新しいコンピューターで復元するには:

   1. VIVIM をインストールし、バックアップのあるディスクやフォルダーを接続します。
   2. アプリで既存のアカウントを復元するか、次を実行します。
${command}
   3. 24 個の単語を入力します。

キーチェーンだけを失った場合: vivim account recover`,
  },
  ar: {
    title: 'ورقة استرداد VIVIM',
    keep: 'اطبعها أو احفظها في مدير كلمات مرور، بعيدًا عن حاسوبك ونسخك الاحتياطية.\nمن يملك هذه الكلمات يتحكم في حسابك.',
    phrase: 'عبارة الاسترداد:',
    household: 'إن فقدت هاتفك، فافتح هذا العنوان في المنزل على الهاتف الجديد وسجّل الدخول بهذه الورقة:',
    backups: 'نسخك الاحتياطية في:',
    steps: `للاستعادة على حاسوب جديد:

   1. ثبّت VIVIM وصِل القرص أو المجلد السحابي الذي فيه النسخ.
   2. استعد حسابًا موجودًا من التطبيق، أو نفّذ:
${command}
   3. أدخل الكلمات الأربع والعشرين.

إن فُقدت سلسلة المفاتيح فقط: vivim account recover`,
  },
} as const
