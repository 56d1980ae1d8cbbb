# ProGuard resolves every reference while it reads the classes, and fails if one does not resolve.
# It changes nothing here. The two options after these make it read the classes all the same.
-dontshrink
-dontoptimize
-dontobfuscate
-dontpreverify
-keep class io.balsa.Balsa
-printseeds /dev/null

-dontnote

# The methods of VarHandle accept any signature.
-dontwarn java.lang.invoke.VarHandle

# Only the server and the command line run this code, and their jar brings its own libraries.
-dontwarn io.balsa.Main,io.balsa.cli.**,io.balsa.load.**,io.balsa.logging.**,io.balsa.migration.**
-dontwarn io.vertx.spi.cluster.hazelcast.**

# The manual allows no other version of these libraries than Balsa's own.
-dontwarn org.jose4j.**,org.yaml.**,io.vertx.codegen.annotations.**
