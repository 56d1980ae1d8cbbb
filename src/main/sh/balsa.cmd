@echo off
rem Runs the balsa.jar beside this file.
rem
rem JAVA_HOME  the Java to use; without it, the one on the PATH
rem JAVA_OPTS  options for Java
setlocal

if not exist "%~dp0balsa.jar" goto no_jar
set "java=java.exe"
if not defined JAVA_HOME goto run
set "java=%JAVA_HOME:"=%\bin\java.exe"
if not exist "%java%" goto no_java

:run
rem Hazelcast and protobuf use sun.misc.Unsafe, about which Java warns from 24 on.
rem The endlocal keeps this file's variable from the command of "balsa lock run".
endlocal & "%java%" -Dsun.misc.unsafe.memory.access=allow -Dbalsa.launcher=balsa %JAVA_OPTS% -jar "%~dp0balsa.jar" %*
exit /b %ERRORLEVEL%

:no_jar
echo balsa: "%~dp0balsa.jar" does not exist: keep the launcher and the jar in one directory 1>&2
exit /b 1

:no_java
echo balsa: "%java%" does not exist: correct or unset JAVA_HOME 1>&2
exit /b 1
