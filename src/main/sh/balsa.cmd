@echo off
rem Runs the balsa.jar beside this file.
rem
rem JAVA_HOME  the Java to use; without it, the one on the PATH
rem JAVA_OPTS  options for Java; a short command keeps only some
setlocal

if not exist "%~dp0balsa.jar" goto no_jar
set "java=java.exe"
if not defined JAVA_HOME goto run
set "java=%JAVA_HOME:"=%\bin\java.exe"
if not exist "%java%" goto no_java

:run
rem Java warns on standard output, amid a command's result. Turning that off would also end a log
rem that Java's own variables, or a file that they name, have begun.
set own=. %JAVA_TOOL_OPTIONS% %JDK_JAVA_OPTIONS% %_JAVA_OPTIONS%
set "own=%own:"=%"
set "log=-Xlog:disable -Xlog:all=warning:stderr"
if not "%own:-Xlog=%"=="%own%" set "log="
if not "%own:-verbose=%"=="%own%" set "log="
if not "%own: @=%"=="%own%" set "log="

set options=-Dbalsa.launcher=balsa %JAVA_OPTS%
for %%c in (server dev bench import compare recover) do if "%~1"=="%%c" goto start

rem A short command may run beside a server, whose ports, logs and memory it must not take. The loop
rem splits the options at the spaces outside quotes, because "for" would also split them at each =.
rem A backtick stands for a quote meanwhile.
set rest=%options:`={backtick}%
set "rest=%rest:"=`% "
set "options="
set "word=."
set is_quoted=0
:next_character
set "character=%rest:~0,1%"
set "rest=%rest:~1%"
if "%character%"=="`" set /a is_quoted=1-is_quoted
set "word=%word%%character%"
if not "%is_quoted%%character%"=="0 " goto next_character
set "bare=%word:`=%"
set "is_kept="
if "%bare:~1,1%"=="@" set is_kept=1
if "%bare:~1,18%"=="-XX:VMOptionsFile=" set is_kept=1
if "%bare:~1,2%"=="-D" if not "%bare:~1,21%"=="-Dcom.sun.management." set is_kept=1
if "%bare:~1,4%"=="-Xmx" set is_kept=1
if "%bare:~1,16%"=="-XX:MaxHeapSize=" set is_kept=1
if "%bare:~1,5%%bare:~8,3%"=="-XX:MRAM" set is_kept=1
if defined is_kept set "options=%options%%word:~1%"
set "word=."
if defined rest goto next_character
set options=%options:`="%
set options=%options:{backtick}=`%

:start
rem Hazelcast and protobuf use sun.misc.Unsafe, about which Java warns from 24 on.
rem The endlocal keeps this file's variables from the command of "balsa lock run".
endlocal & "%java%" %log% -Dsun.misc.unsafe.memory.access=allow %options% -jar "%~dp0balsa.jar" %*
exit /b %ERRORLEVEL%

:no_jar
echo balsa: "%~dp0balsa.jar" does not exist: keep the launcher and the jar in one directory 1>&2
exit /b 1

:no_java
echo balsa: "%java%" does not exist: correct or unset JAVA_HOME 1>&2
exit /b 1
